// Calls to `gantry board`.

const TIMEOUT_MS = 20_000;

export class Refusal extends Error {}

/** Throws a Refusal where a login is missing or wrong. */
export async function post(path, body = {}) {
  const response = await fetch(path, {
    method: "POST",
    headers: { "content-type": "application/json" },
    body: JSON.stringify(body),
    signal: AbortSignal.timeout(TIMEOUT_MS),
  });
  if (response.ok) return response;
  const reason = await response.text();
  throw response.status === 403 ? new Refusal(reason) : new Error(reason);
}

export const call = async (path, body) => (await post(path, body)).json();

export const pause = (ms) => new Promise((resolve) => setTimeout(resolve, ms));
