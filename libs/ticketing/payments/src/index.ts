/** Payments: the port that the booking API calls, and the provider of the demo. */
export { PaymentGateway, type PaymentRequest, type PaymentResult } from './payment-gateway.ts';
export { SimulatedPaymentGateway } from './simulated-payment-gateway.ts';
