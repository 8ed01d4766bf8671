export { createIngress, type Ingress } from './ingress.ts'
export { IngressAckPolicy } from './ingress-ack-policy.ts'
export {
  type IngressBacklogOptions,
  type IngressBatchOptions,
  type IngressOptions,
} from './ingress-options.ts'
