/**
 * Parses the query string of a request to the health endpoint. Callers read these parameters:
 * - `verbose` adds details to the response, and `still` turns off the automatic refresh of the status page.
 *   Both are enabled by their presence, whatever their value, as in the Kubernetes API server.
 * - `nonce` is a random value from the client, which the server includes in the signature of its response.
 */
export function parseQueryString(url: string): URLSearchParams {
  return new URLSearchParams(url.split('?', 2)[1]);
}
