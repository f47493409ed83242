const SIMULATED_CHALLENGE = /^https?:\/\/[^?#]+\/challenge\/pi_sim_\w+$/;
const TIMEOUT_MS = 15_000;

/** Confirms a payment on the 3-D Secure page of the simulated provider. Returns false for other pages and failures. */
export async function passChallenge(url: unknown): Promise<boolean> {
  if (typeof url !== 'string' || !SIMULATED_CHALLENGE.test(url)) return false;
  try {
    const signal = AbortSignal.timeout(TIMEOUT_MS);
    const response = await fetch(url, { method: 'POST', body: 'outcome=pass', redirect: 'manual', signal });
    await response.body?.cancel();
    return response.status < 400;
  } catch {
    return false;
  }
}
