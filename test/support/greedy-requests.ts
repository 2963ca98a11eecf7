/** Requests with which a client can ask too much of a server, and the znodes that they need. */
import { CLOSE_SESSION, type Endpoint, PipeliningClient } from './pipelining-client.ts';
import { request } from './raw-client.ts';

const NODE_EXISTS = -110;
const DATA_BYTES = {
  '/large': 1_000_000,
  '/medium': 50_000,
  '/item': 10_000,
  '/small': 1,
  '/written': 0,
  '/list': 0,
};

export const GREEDY_REQUESTS = {
  largeRead: request.getData('/large'),
  itemRead: request.getData('/item'),
  /** This is getChildren without a Stat, whose reply of 800 kB the server does not cache. */
  listing: { ...request.getChildren('/list'), type: 8 },
  largeWrite: request.setData('/written', 'x'.repeat(400_000)),
};

export async function createGreedyData(endpoint: Endpoint): Promise<void> {
  const client = await PipeliningClient.open(endpoint);
  const creations = [
    ...Object.entries(DATA_BYTES).map(([path, size]) => request.create(path, 'x'.repeat(size))),
    ...Array.from({ length: 800 }, (_, index) => request.create(`/list/${String(index).padEnd(1_000, 'x')}`)),
  ];
  const replies = await Promise.all([...creations, CLOSE_SESSION].map((operation) => client.send(operation)));
  const failure = replies.find(({ error }) => error !== 0 && error !== NODE_EXISTS);
  if (failure !== undefined)
    throw new Error(`cannot create the znodes for greedy clients: error ${failure.error}`);
}
