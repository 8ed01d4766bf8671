/** The major and minor version of this package. `release:prepare` writes it. */
export const release = '3.0'
