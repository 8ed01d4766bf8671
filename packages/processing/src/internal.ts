/* What the other LiteBus packages need from this one. It is not meant for applications. */
export { processorDefaults, processorStoreRule, processorTuningShape } from './processor-options.ts'
export type { ProcessorWiring } from './processor-wiring.ts'
export { createWiredProcessor } from './processor.ts'
