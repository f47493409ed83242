import { ghostBuyersSchema, type GhostBuyers } from '@seatlog/view-contracts';

/** Runs an action while no ghost buyer places orders. Without a console there are none. */
export async function withoutGhostBuyers<T>(consoleUrl: string | undefined, action: () => Promise<T>): Promise<T> {
  if (consoleUrl === undefined) return action();
  const request = async (options: RequestInit = {}): Promise<GhostBuyers> => {
    const response = await fetch(`${consoleUrl}/api/stage/ghosts`, options);
    if (!response.ok) throw new Error(`Cannot pause the ghost buyers: ${await response.text()}`);
    return ghostBuyersSchema.parse(await response.json());
  };
  const configure = (settings: GhostBuyers): Promise<GhostBuyers> =>
    request({ method: 'PUT', headers: { 'content-type': 'application/json' }, body: JSON.stringify(settings) });
  const settings = await request();
  await configure({ ...settings, perMinute: 0 });
  try {
    return await action();
  } finally {
    await configure(settings);
  }
}
