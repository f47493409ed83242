import { RouteConfig } from '@nestjs/platform-fastify';

/**
 * How far along a buyer is who uses a route. When the process is busy, the lanes are served in this order:
 *
 * - `express` never waits. It is for what comes from memory, because a refusal would cost as much. It is also for the few
 *   requests of probes, the door and the provider, and for the extension of a hold.
 * - `paying`: orders, their status and their tickets.
 * - `shopping`: events and baskets. This is the lane of a route that declares none.
 * - `waiting`: visitors who have a place in the queue.
 * - `arriving`: visitors who have nothing to lose yet.
 */
export type Lane = 'express' | 'paying' | 'shopping' | 'waiting' | 'arriving';

/** Declares the lane of a route. A route that has a `RouteConfig` of its own names its `lane` there instead. */
export const InLane = (lane: Lane): MethodDecorator => RouteConfig({ lane });
