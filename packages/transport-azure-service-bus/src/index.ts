export type { AzureServiceBusTransportOptions, ServiceBusEntity } from './options.ts'
export { azureServiceBusTransport } from './transport.ts'
