/** Divides the heap, and measures what takes it. */
package zkentrypoint.heap;
