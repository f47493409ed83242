/** How many buyers of a crowd can have a connection at the same time. */

/** Linux has this many ports for the connections from one address to one server. */
const MAX_PORTS = 28_000;
/** For the process itself, and for the shared requests, such as those for the seat map. */
const RESERVED_FILES = 64;

/** Node.js has already raised the limit of open files as far as the system allows. */
export function crowdConnectionLimit(): number {
  // Otherwise the report asks the resolver for the name of each open socket.
  Object.assign(process.report, { excludeNetwork: true });
  const { userLimits } = process.report.getReport() as { userLimits?: { open_files?: { soft: number | 'unlimited' } } };
  const files = Number(userLimits?.open_files?.soft) || Infinity;
  return Math.max(1, Math.min(MAX_PORTS, files - RESERVED_FILES));
}
