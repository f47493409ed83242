/** The limits that the operating system puts on the connections of a crowd. Those of macOS are far lower than those of Linux. */
import { outputOf, readProc } from './process-cpu.ts';

/** The range that IANA recommends, for a system that does not reveal its own. */
const DEFAULT_PORTS = 16_384;
/** For the other connections of the machine. */
const RESERVED_PORTS = 232;
/** For the process itself, and for the shared requests, such as those for the seat map. */
const RESERVED_FILES = 64;
/** A shorter queue overflows if a server pauses for a second while 1,000 buyers per second arrive. */
const MIN_ACCEPT_QUEUE = 1024;

/** Returns the numbers of a kernel setting, or none if the system does not have it. */
type ReadSetting = (name: string) => readonly number[];

const readSetting: ReadSetting = (name) => {
  const text = readProc(`sys/${name.replaceAll('.', '/')}`) ?? outputOf('/usr/sbin/sysctl', '-n', name);
  return text.match(/\d+/g)?.map(Number) ?? [];
};

/** How many connections one address can have to one server. */
export function localPorts(read = readSetting): number {
  const [first = read('net.inet.ip.portrange.first')[0], last = read('net.inet.ip.portrange.last')[0]] =
    read('net.ipv4.ip_local_port_range');
  return first === undefined || last === undefined ? DEFAULT_PORTS : Math.abs(last - first) + 1;
}

/** Of each process. Node.js has already raised its limit as far as it may. */
export function maxOpenFiles(read = readSetting): number {
  // Otherwise the report asks the resolver for the name of each open socket.
  Object.assign(process.report, { excludeNetwork: true });
  const { userLimits } = process.report.getReport() as { userLimits?: { open_files?: { soft: number | 'unlimited' } } };
  // macOS has a second limit, which `ulimit -n` does not show.
  return Math.min(Number(userLimits?.open_files?.soft) || Infinity, ...read('kern.maxfilesperproc'));
}

/** How many buyers can have a connection at the same time. */
export function crowdConnectionLimit(read = readSetting): number {
  return Math.max(1, Math.min(localPorts(read) - RESERVED_PORTS, maxOpenFiles(read) - RESERVED_FILES));
}

/** The new connections that wait for a server to accept them. The system drops or resets those that do not fit. */
export interface AcceptQueue {
  readonly setting: string;
  readonly size: number;
}

/** Returns undefined if the queue is long enough for a crowd, or unknown. */
export function shortAcceptQueue(read = readSetting): AcceptQueue | undefined {
  for (const setting of ['net.core.somaxconn', 'kern.ipc.somaxconn']) {
    const [size] = read(setting);
    if (size !== undefined) return size < MIN_ACCEPT_QUEUE ? { setting, size } : undefined;
  }
  return undefined;
}

export function acceptQueueRemedy({ setting }: AcceptQueue): string {
  return `Run \`sudo sysctl -w ${setting}=4096\`, and start the shop again.`;
}
