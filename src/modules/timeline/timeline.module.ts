import { Module } from '@nestjs/common';
import { EventsModule } from '../events/events.module';
import { EventsController } from './events.controller';
import { ListEventsHandler } from './list-events.query';
import { ReadTimelineHandler } from './read-timeline.query';
import { TimelineRepository } from './timeline.repository';

@Module({
  imports: [EventsModule],
  controllers: [EventsController],
  providers: [TimelineRepository, ListEventsHandler, ReadTimelineHandler],
})
export class TimelineModule {}
