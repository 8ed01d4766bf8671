export { citusStorage } from './citus-storage.ts'
export { type CitusStorageOptions, type NodeAddress } from './options.ts'
