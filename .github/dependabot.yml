version: 2
updates:
  - package-ecosystem: maven
    directories: ["/", "/testing"]
    schedule:
      interval: weekly
    groups:
      # Their versions must fit each other.
      grpc:
        patterns: ["io.grpc:*", "io.netty:*", "com.google.protobuf:*"]
  - package-ecosystem: github-actions
    directory: "/"
    schedule:
      interval: monthly
