/** Payments: the port for payment providers, and its adapters. */
export { createPaymentGateway, tryProvider } from './create-payment-gateway.ts';
export { attemptOf, InProcessGateway } from './in-process/in-process-gateway.ts';
export { MemoryLedger } from './in-process/ledger.ts';
export { DEFAULT_SIMULATOR_SECRET, type PaymentConfiguration, paymentFields, providerFor } from './payment-fields.ts';
export {
  type CancelRequest,
  type CancelResult,
  InvalidWebhookError,
  PaymentGateway,
  type PaymentNotification,
  type PaymentRequest,
  type PaymentResult,
  type ProviderChange,
  type ProviderName,
  type ProviderPayment,
  ProviderUnavailableError,
  RateLimitedError,
  StillProcessingError,
  type RefundRequest,
  type RefundResult,
  StoredServerError,
  UnknownPaymentError,
} from './payment-gateway.ts';
export { isSimulatedPayment, providerOf } from './references.ts';
export type { BookedPayment } from './simulator/books.ts';
export { configureSimulator, readBooks, readSimulator } from './simulator/control.ts';
export { type SimulatorSettings, simulatorSettingsSchema } from './simulator/settings.ts';
export { refundUnitOf } from './stripe/amounts.ts';
export { type CardKind, isReusableCard, testCardOf } from './test-cards.ts';
