/* What the other LiteBus packages need from this one. It is not meant for applications. */
export { listingDefaults, maxLimit, paceDefaults, requestDefaults } from './arguments.ts'
export { groupIdOf } from './groups.ts'
