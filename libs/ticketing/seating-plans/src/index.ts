/** Seating plans, as the pages draw them. */
export { createSeatingPlan } from './seating-plan.ts';
