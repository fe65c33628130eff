import { Controller } from '@nestjs/common';
import { QueryBus } from '@nestjs/cqrs';
import { Route } from '../../platform/http/route';
import { getFleetCapacity, type FleetCapacity } from './capacity.schemas';
import { GetCapacity } from './get-capacity.query';

@Controller()
export class CapacityController {
  constructor(private readonly queries: QueryBus) {}

  @Route(getFleetCapacity)
  get(): Promise<FleetCapacity> {
    return this.queries.execute(new GetCapacity());
  }
}
