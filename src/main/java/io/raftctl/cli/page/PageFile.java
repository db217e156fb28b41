package io.raftctl.cli.page;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftctl.api.ClusterException;
import io.raftctl.api.file.FileErrors;
import io.raftctl.api.file.FileReplacement;
import io.raftctl.api.file.PrivateFiles;
import io.raftctl.cli.command.Syntax;
import io.raftctl.cli.local.PageOpener;
import io.raftctl.cli.terminal.Console;
import io.raftctl.lab.page.ClusterPage;
import io.raftctl.lab.simulation.observers.RunEvents;
import io.raftctl.node.events.Event;
import io.raftctl.node.events.RepetitionFilter;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.OptionSpec;

/// The option `--report`: a simulated run as a page for a browser.
///
/// The file is written when the run has ended, so that an interrupted run leaves none.
public final class PageFile {
  private final Path file;
  private final ClusterPage page = new ClusterPage();
  private boolean isWritten;

  private PageFile(Path file) {
    this.file = file;
  }

  public static OptionSpec option(Syntax syntax) {
    return syntax.report("Write the run as an HTML report.");
  }

  /// The file of the option; null if it is not given.
  ///
  /// @throws IOException if the file cannot be written. Then the run need not begin
  public static @Nullable PageFile of(Path directory, OptionSpec option) throws IOException {
    String name = option.getValue();
    return name == null ? null : at(directory.resolve(name));
  }

  /// @throws IOException if the file cannot be written
  public static PageFile at(Path file) throws IOException {
    try {
      requireWritable(file);
    } catch (IOException e) {
      throw unwritable(file, e);
    }
    return new PageFile(file);
  }

  /// The directory of an option `--pages`, which is made if it is missing.
  ///
  /// @param name the directory as the user wrote it
  public static Path folder(Path directory, String name) throws IOException {
    if (name.isEmpty()) {
      throw ClusterException.usage(
          "--pages needs a directory", "name one, or '.' for the current directory");
    }
    Path folder = directory.resolve(name);
    try {
      Files.createDirectories(folder);
    } catch (FileAlreadyExistsException e) {
      throw ClusterException.local(
          "cannot write pages to " + name + ": it is not a directory", "choose another one");
    } catch (IOException e) {
      throw new IOException("cannot make the directory " + name + ": " + FileErrors.reason(e), e);
    }
    return folder;
  }

  /// Checks that a file can be written, and leaves it unchanged or missing.
  public static void requireWritable(Path file) throws IOException {
    Path folder = file.toAbsolutePath().normalize().getParent();
    if (Files.isDirectory(file)) {
      throw new FileSystemException(file.toString(), null, "it is a directory");
    } else if (folder != null && !Files.isDirectory(folder)) {
      throw new FileSystemException(file.toString(), null, "there is no directory " + folder);
    } else if (folder != null && !Files.isWritable(Files.exists(file) ? file : folder)) {
      throw new AccessDeniedException(file.toString());
    }
  }

  /// The error for a file that an option names.
  public static IOException unwritable(Path file, IOException cause) {
    return new IOException(
        "cannot write %s: %s; choose another file".formatted(file, FileErrors.reason(cause)),
        cause);
  }

  /// The observer that collects the events of the run. Without a page it does nothing.
  public static RunEvents events(@Nullable PageFile page) {
    return new RunEvents(page == null ? null : new RepetitionFilter(page.page));
  }

  /// Takes the events of a run that has ended.
  public Consumer<Event> listener() {
    return page;
  }

  /// Whether the run has begun.
  public boolean hasEvents() {
    return !page.isEmpty();
  }

  /// Writes the page.
  ///
  /// @param failure the reason why the run has failed, or null
  public void write(String title, @Nullable String failure) throws IOException {
    writeHtml(page.html(title, failure));
  }

  /// Writes this HTML instead of the page of the collected events.
  public void writeHtml(String html) throws IOException {
    try {
      write(file, html);
      isWritten = true;
    } catch (IOException e) {
      throw unwritable(file, e);
    }
  }

  /// Shows the page in a browser, if it was written.
  public void open(Console console) throws IOException {
    if (isWritten) {
      new PageOpener(console.env()).open(file);
    }
  }

  /// Writes a page without users' values, which others may read.
  public void publish(String title) throws IOException {
    publish(file, page.html(title));
  }

  /// Writes a page that others may read.
  public static void publish(Path file, String html) throws IOException {
    try {
      Files.writeString(file, html, UTF_8);
    } catch (IOException e) {
      throw unwritable(file, e);
    }
  }

  /// Writes a page that only its owner can read. If that fails, for example because the disk is
  /// full, an earlier file stays, provided that its directory is writable.
  public static void write(Path file, String html) throws IOException {
    Path target = isSpecial(file) ? file : FileReplacement.behindLinks(file);
    Path folder = target.getParent();
    if (folder == null || !Files.isWritable(folder) || isSpecial(file)) {
      try (OutputStream page = PrivateFiles.open(target)) {
        page.write(html.getBytes(UTF_8));
      }
      return;
    }
    try (FileReplacement page = FileReplacement.of(target)) {
      page.content().write(html.getBytes(UTF_8));
      page.finish();
    }
  }

  /// Whether it is a device or a pipe.
  private static boolean isSpecial(Path file) {
    return Files.exists(file) && !Files.isRegularFile(file);
  }
}
