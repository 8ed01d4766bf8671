import { describeServerVersion } from '../../../support/storages/describe-server-version.ts'

describeServerVersion('MySQL 9.6')
