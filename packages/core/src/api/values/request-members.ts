/* The members in which clients keep a request, with its credentials, beside their result or error. */

/** The members that describe a request. */
export const requestNames: readonly string[] = ['config', 'request', 'options', 'headers', 'auth']

/** The members that lead to the client. Applications use these names for plain data too, such as a customer. */
export const clientNames: readonly string[] = ['req', 'client']

/** Matches all of these names. */
export const requestMember: RegExp = new RegExp(`^(?:${[...requestNames, ...clientNames].join('|')})$`, 'u')
