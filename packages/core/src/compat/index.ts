/* What the rest of core uses of the code for earlier releases. The entry points export the other files of this folder. */
export { checkPublishing } from './earlier-relays.ts'
