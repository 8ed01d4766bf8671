import { reportPattern, sqlRequests } from '@litebus/core/internal'

/** The contract whose payload a message carries. That is its own, unless it is a failure, a job's report or a request from SQL. */
export function sourceContractOf(name: string): string {
  return name.startsWith(sqlRequests.prefix)
    ? name.slice(sqlRequests.prefix.length)
    : name.replace(new RegExp(reportPattern, 'u'), '')
}
