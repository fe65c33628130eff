import { Injectable } from '@nestjs/common';
import type { QuotaChange } from '../../domain/quota/change-quota';
import { OTHER_SIZES } from '../../domain/quota/size-quotas';
import { DomainError } from '../../domain/shared/errors';
import { OfferedClassRepository } from '../machines/offered-classes/offered-class.repository';
import { SizeRepository } from '../sizes/size.repository';

/** Checks that the offered classes and the sizes which a quota names exist. */
@Injectable()
export class QuotaNames {
  constructor(
    private readonly offered: OfferedClassRepository,
    private readonly sizes: SizeRepository,
  ) {}

  /** Throws MACHINE_CLASS_NOT_FOUND or TIER_NOT_FOUND. */
  async check({ classes, sizes }: QuotaChange): Promise<void> {
    if (classes !== undefined) {
      await this.checkClasses(Object.keys(classes));
    }
    if (sizes !== undefined) {
      await this.checkSizes(Object.keys(sizes));
    }
  }

  private async checkClasses(named: readonly string[]): Promise<void> {
    const offered = new Set((await this.offered.list()).map(({ name }) => name));
    const unknown = named.find((name) => !offered.has(name));
    if (unknown !== undefined) {
      throw new DomainError('not-found', 'MACHINE_CLASS_NOT_FOUND', `there is no offered class ${unknown}`, {
        help: 'quorate offered-class list shows them.',
      });
    }
  }

  private async checkSizes(named: readonly string[]): Promise<void> {
    const names = (await this.sizes.list()).map(({ name }) => name);
    const unknown = named.find((name) => name !== OTHER_SIZES && !names.includes(name));
    if (unknown !== undefined) {
      throw new DomainError('not-found', 'TIER_NOT_FOUND', `there is no size ${unknown}`, {
        help: `The sizes are ${names.join(', ')}.`,
      });
    }
  }
}
