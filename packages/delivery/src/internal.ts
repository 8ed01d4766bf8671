/* What the other LiteBus packages need from this one. It is not meant for applications. */
export {
  admit,
  isOversize,
  isUnreadableEnvelope,
  messageIdOf,
  tellOmittedHeaders,
  type TellOmitted,
} from './admission.ts'
export { attemptOf, type Attempt } from './attempt.ts'
export { checkCopyPlaces, copyPlaceFaults, type CopyPlaces } from './copy-places.ts'
export { deadLetterHeadersRule, headerRuleOf, type HeaderRule } from './dead-letter-headers.ts'
export { createDeploymentWait, type DeploymentWait } from './deployment-wait.ts'
export { createGivingUp } from './giving-up.ts'
export { createHandoff } from './handoff.ts'
export { headerBoundsHold, hopCopy, redriveCopy, type Hop } from './hop-copy.ts'
export { answerMs, probeIntake, untilProbed } from './intake.ts'
export { orderingKeyOf } from './lanes.ts'
export { assertSeenPlaces, lossyLimitFaults } from './lossy-limit.ts'
export { parkDelivery, type Parking } from './park.ts'
export { failureOfRefusal, keepsTenant, readTrustedHeaders, trustFaults } from './publisher-trust.ts'
export { createQueueEnd, type QueueEnd } from './queue-end.ts'
export { reportGivenUp } from './report-given-up.ts'
export { acceptDeliveries } from './settle-delivery.ts'
export { createStoreOutage, type StoreOutage } from './store-outage.ts'
