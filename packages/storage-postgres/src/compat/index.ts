/* The code that exists only for earlier releases. The rest of the package imports it through this file alone. */
export { leftoverErrorTexts } from './leftover-error-texts.ts'
export { legacyFunctions } from './legacy-functions.ts'
