/* What the other LiteBus packages need from this one. It is not meant for applications. */
export { createWiredIngress } from './ingress.ts'
export { combineUnreadableHandlers } from './unreadable.ts'
export type { IngressWiring } from './ingress-options.ts'
