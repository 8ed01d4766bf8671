/* The only file of this folder that the rest of the package imports. */
export { earlierNestFaults } from './earlier-nestjs.ts'
export { earlierRunnerOf, earlierStepEntries } from './step-entries.ts'
export { errorsKey, jobKey, progressKey, recurs } from './symbols.ts'
