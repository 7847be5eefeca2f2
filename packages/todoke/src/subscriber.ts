// For functions that receive notifications. They may be in another app than the component.
export {
  type Notice,
  type NoticeContext,
  type NoticeHandler,
  type NotificationContext,
  type NotificationHandler,
  type NotificationHandlers,
  type ReceivedNotification,
  WriteRefused,
} from "@todoke/core/subscriber/subscriber";
export {
  createSubscriber,
  noticeEvent,
  notificationEvent,
  type SubscriberOptions,
} from "@todoke/functions/create-subscriber";
