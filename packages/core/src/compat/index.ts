/* The only file of this folder that the rest of the package imports. */
export { earlierExecutionOf, SharedMembers } from './execution-symbols.ts'
export { checkPublishing } from './earlier-relays.ts'
