import { access } from 'node:fs';

/**
 * Starts libuv's thread pool with the given size, unless it is running or UV_THREADPOOL_SIZE is set. libuv reads the
 * variable at the first asynchronous file call. It is removed afterwards, so that child processes do not inherit it.
 */
export function startThreadPool(size: number): void {
  if (process.env['UV_THREADPOOL_SIZE'] !== undefined) return;
  process.env['UV_THREADPOOL_SIZE'] = String(size);
  access('/', () => {});
  delete process.env['UV_THREADPOOL_SIZE'];
}
