import { describeServerVersions } from '../../../support/storages/describe-server-versions.ts'

describeServerVersions('MySQL', 'MySQL 8.4')
