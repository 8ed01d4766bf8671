/* What the other LiteBus packages need from this one. It is not meant for applications. */
export { createWiredProcessor } from './processor.ts'
export type { ProcessorWiring } from './processor-wiring.ts'
