/** Tests which membership changes are allowed for one to seven etcd voters, with any number of them down. */
import type { EtcdMember, Membership } from './etcd-membership';
import { headcount, isQuorate } from './etcd-membership';
import { mayAdd, mayDisrupt, mayRemove, type Verdict } from './check-membership-change';

const now = new Date('2026-01-01T00:00:00Z');
const calm = { now, changeInFlight: false, singleMemberCovered: false };

/** In this table, `-` means that there is no such member. */
const TABLE = `
voters away | one that is up leaves | one that is away leaves | one that is up reboots | another one joins
  1     0   | LastVoter             | -                       | BackupRequired         | yes
  1     1   | -                     | LastVoter               | -                      | QuorumLost
  2     0   | yes                   | -                       | TwoMembers             | yes
  2     1   | QuorumLost            | QuorumLost              | TwoMembers             | QuorumLost
  2     2   | -                     | QuorumLost              | -                      | QuorumLost
  3     0   | yes                   | -                       | yes                    | yes
  3     1   | QuorumAtRisk          | yes                     | QuorumAtRisk           | VoterAway
  3     2   | QuorumLost            | QuorumLost              | QuorumAtRisk           | QuorumLost
  3     3   | -                     | QuorumLost              | -                      | QuorumLost
  4     0   | yes                   | -                       | yes                    | yes
  4     1   | yes                   | yes                     | QuorumAtRisk           | VoterAway
  4     2   | QuorumLost            | QuorumLost              | QuorumAtRisk           | QuorumLost
  4     3   | QuorumLost            | QuorumLost              | QuorumAtRisk           | QuorumLost
  4     4   | -                     | QuorumLost              | -                      | QuorumLost
  5     0   | yes                   | -                       | yes                    | yes
  5     1   | yes                   | yes                     | yes                    | VoterAway
  5     2   | QuorumAtRisk          | yes                     | QuorumAtRisk           | VoterAway
  5     3   | QuorumLost            | QuorumLost              | QuorumAtRisk           | QuorumLost
  5     4   | QuorumLost            | QuorumLost              | QuorumAtRisk           | QuorumLost
  5     5   | -                     | QuorumLost              | -                      | QuorumLost
  6     0   | yes                   | -                       | yes                    | yes
  6     1   | yes                   | yes                     | yes                    | VoterAway
  6     2   | yes                   | yes                     | QuorumAtRisk           | VoterAway
  6     3   | QuorumLost            | QuorumLost              | QuorumAtRisk           | QuorumLost
  6     4   | QuorumLost            | QuorumLost              | QuorumAtRisk           | QuorumLost
  6     5   | QuorumLost            | QuorumLost              | QuorumAtRisk           | QuorumLost
  6     6   | -                     | QuorumLost              | -                      | QuorumLost
  7     0   | yes                   | -                       | yes                    | yes
  7     1   | yes                   | yes                     | yes                    | VoterAway
  7     2   | yes                   | yes                     | yes                    | VoterAway
  7     3   | QuorumAtRisk          | yes                     | QuorumAtRisk           | VoterAway
  7     4   | QuorumLost            | QuorumLost              | QuorumAtRisk           | QuorumLost
  7     5   | QuorumLost            | QuorumLost              | QuorumAtRisk           | QuorumLost
  7     6   | QuorumLost            | QuorumLost              | QuorumAtRisk           | QuorumLost
  7     7   | -                     | QuorumLost              | -                      | QuorumLost
`;

interface Row {
  voters: number;
  away: number;
  verdicts: string[];
}

const ROWS = TABLE.trim()
  .split('\n')
  .slice(1)
  .map((line): Row => {
    const [numbers = '', ...verdicts] = line.split('|').map((cell) => cell.trim());
    const [voters = 0, away = 0] = numbers.split(/\s+/).map(Number);
    return { voters, away, verdicts };
  });

/** The states in which an etcd voter must not count as healthy. */
const AWAY = {
  'do not answer': { health: 'unhealthy', machineId: 'm' },
  'are unknown': { health: 'unknown', machineId: 'm' },
  'have no machine': { health: 'healthy' },
} as const;

const member = (id: string, over: Partial<EtcdMember> = {}): EtcdMember => ({
  id,
  name: id,
  isLearner: false,
  health: 'healthy',
  machineId: 'm',
  ...over,
});

function membersOf({ voters, away }: Row, how: Omit<EtcdMember, 'id' | 'name' | 'isLearner'>): EtcdMember[] {
  return Array.from({ length: voters }, (_, i) =>
    i < voters - away ? member(`up${i}`) : { id: `away${i}`, name: '', isLearner: false, ...how },
  );
}

const listOf = (members: readonly EtcdMember[]): Membership => ({
  known: true,
  members,
  seenAt: now,
  alarms: [],
});
const said = (verdict: Verdict): string => (verdict.allowed ? 'yes' : verdict.reason);

describe.each(Object.entries(AWAY))('voters that %s', (_, how) => {
  test.each(ROWS)('$away of $voters: remove, disrupt and add give the verdicts in the table', (row) => {
    const members = membersOf(row, how);
    const list = listOf(members);
    const up = members.find((m) => m.id.startsWith('up'))?.id;
    const away = members.find((m) => m.id.startsWith('away'))?.id;
    expect([
      up === undefined ? '-' : said(mayRemove(list, up, calm)),
      away === undefined ? '-' : said(mayRemove(list, away, calm)),
      up === undefined ? '-' : said(mayDisrupt(list, up, calm)),
      said(mayAdd(list, calm)),
    ]).toEqual(row.verdicts);
    // Every allowed change leaves a quorum, as etcd itself counts it.
    expect(isQuorate(members)).toBe(row.verdicts[3] !== 'QuorumLost');
  });

  test.each(ROWS)('$away of $voters: a learner blocks adding members and removing voters', (row) => {
    const members = [...membersOf(row, how), member('learner', { isLearner: true })];
    const list = listOf(members);
    const voters = members.filter((m) => !m.isLearner);
    // A learner does not change the quorum, and no member may leave or join until it is promoted.
    expect(headcount(members)).toEqual(headcount(voters));
    expect(new Set(voters.map((m) => said(mayRemove(list, m.id, calm))))).toEqual(
      new Set([row.voters === 1 ? 'LastVoter' : 'LearnerPending']),
    );
    expect(said(mayAdd(list, calm))).toBe('LearnerPending');
    // The learner itself can be removed whenever etcd has quorum.
    expect(said(mayRemove(list, 'learner', calm))).toBe(isQuorate(voters) ? 'yes' : 'QuorumLost');
  });
});
