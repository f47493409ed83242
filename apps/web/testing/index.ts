/** The shop with simulated servers, for tests in a browser. */
export { BookingError } from './booking-simulation.ts';
export { occupyHall } from './occupied-hall.ts';
export { createPlan, galaPlan } from './plans.ts';
export { ShopServer, type ShopServerOptions } from './shop-server.ts';
