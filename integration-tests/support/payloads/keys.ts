export const keys = { k1: Buffer.alloc(32, 1), k2: Buffer.alloc(32, 2), identity: Buffer.alloc(32, 3) }
export const encryption = { keys, currentKey: 'k1', identityKey: 'identity' }
export const rotated = { ...encryption, currentKey: 'k2' }
/** The personal data that tests plant. */
export const secret = 'patient-zero@example.com'
