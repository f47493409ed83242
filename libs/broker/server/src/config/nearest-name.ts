import { distance as editDistance } from 'fastest-levenshtein';

export function nearestName(name: string, known: readonly string[]): string | null {
  const limit = Math.max(2, Math.floor(name.length / 4));
  let nearest: string | null = null;
  let distance = limit + 1;
  for (const candidate of known) {
    if (Math.abs(candidate.length - name.length) >= distance) continue;
    const candidateDistance = editDistance(name, candidate);
    if (candidateDistance < distance) {
      distance = candidateDistance;
      nearest = candidate;
    }
  }
  return nearest;
}
