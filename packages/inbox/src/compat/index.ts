/* The only file of this folder that the rest of the package imports. */
export { addEarlierSymbols } from './context-symbols.ts'
export { earlierBusFaults } from './earlier-bus.ts'
