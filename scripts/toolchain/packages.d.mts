export function ensurePackages(root: string): void;
