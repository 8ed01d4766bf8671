/* The only file of this folder that the rest of the package imports. */
export { completeHost, type CompleteHost } from './earlier-host.ts'
