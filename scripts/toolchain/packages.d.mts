export function ensurePackages(root: string, node: string): void;
